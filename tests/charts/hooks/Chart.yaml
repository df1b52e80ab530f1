apiVersion: v2
name: hooks
description: Uses every feature of hooks. Its templates only insert values, so tests can render it without Helm.
version: 0.1.0

apiVersion: v2
name: memcached
description: An in-memory cache, with a Secret that tells its clients where it is.
version: 0.1.0
appVersion: "1.6"

// Written by slipway import. Do not edit.
import { defineHelmChart, type HelmChartClass as $Class, type ImportedChart as $Chart } from "slipway/core";

export type MemcachedValues = {
  /** Number of servers. @default 2 */
  readonly replicas?: number | null | undefined;
  /** Megabytes that each server may fill. @default 64 */
  readonly memory?: string | number | null | undefined;
  /** Docker Hub, or a mirror of it. @default "docker.io" */
  readonly registry?: string | null | undefined;
  readonly global?: unknown;
};

export type Memcached = $Chart;

/** The Helm chart memcached 0.1.0. An in-memory cache, with a Secret that tells its clients where it is. */
export const Memcached: $Class<MemcachedValues> = /* @__PURE__ */ defineHelmChart(
  "data:application/gzip;helm-chart=memcached-0.1.0;base64,H4sIAAAAAAACA+1W32/aMBDus/+KE31tDKFApUh7qNaHTdqqapX6Mu3BOFew6jiRbahQx/++MwnhR+mgEmOTlu8Bksv57PN999kZZlLIMabtj2NhPZ+JTJ8dGR3CoNfbaQ/odi+37Ffdfv8MOsdeyC5MnBcW4BRT/YsQhXpA61RuEph2mSiK+rUV80GLpeikVYVfmK4NKBMRZ3I7gwVvLuBZ+TEIuEdp0YMfC/pBrR0o70BqhYb+n8dokSygHGdGZJhAzTw2Xc7Y4THvsP+1FH8Fq/73mBVaeHTt2nYkNdjT//FVf7Bpj7vxZa/p/1P3PzW/a09j9qRMmsC9JzI8TvQ9epahF6nwImEAZfe+vAD/hhqFQ35LFpjPmStQBg+LhVZSuNLrQegJOr40BkcAh3aqJIaRu2MFF43S5zZEBMiEl+MvYojalQYIy+VPkyFag8RarvK2MlRMI98MuaR4FXItqQC9EX1X/G3hettz30oovWqzAmRuvFCG6rCaPao2+vVsACoToyp0vbsj5TyJ8nze1mpohZ2t2jgJjuXxfl3r+3IdVQZ2ROX63ooqcY+0ypT/sDZDJfo/6QDwNLb1Y210kVu/tvRy+XVSd/Q1gZiaOmZRFNEZs3bk1GwrCfFOpklN7Yv2810Ct7nBV6w5rITvL99awtHi5YD8wvF4WHoRbZ2hLCgCo6IqM7qphog0teiqxtoaxbdtrhBy8cFNZVIu73f6Py3r/AcugHvvf/Gm0tP9r9+5avT/FDiH20lG1If8cSHKRFzOVgLeZefwFUdiOKPOKC93SHSpXEmVZ/CotOZE7CAPCQx6NOIml0/09dNkeAG5pcthpqylB5pD+RC+FKsE0oUjdVxz6WvQoEGDE+MXclAnyAASAAA=",
);

import * as z from "zod";

export const cacheSpec = z.object({
  megabytes: z.int().min(16).max(16384).default(64).describe("The memory that items may fill."),
});

export const cachePort = 11211;

import { kubernetesType } from "slipway/kinds";
import * as z from "zod";
import type { EnvVar, ResourceRequirements } from "../imports/core-v1.ts";

export const webAppSpec = z.object({
  image: z.string().meta({ example: "registry.example.com/shop:1.0" }).describe("The container image to run."),
  replicas: z.int().min(1).max(20).default(2).describe("The number of pods. With autoscaling, it is the minimum."),
  port: z.int().min(1).max(65535).default(8080).describe("The port on which the container listens."),
  readinessPath: z
    .string()
    .regex(/^\//)
    .optional()
    .describe("A path that answers once a pod can serve. By default, an open port counts."),
  verifyPath: z
    .string()
    .regex(/^\/[!-~]*$/)
    .optional()
    .describe(
      "A path that is requested when the platform changes. Choose one that uses the database. By default, it is readinessPath or /.",
    ),
  env: z.array(kubernetesType<EnvVar>("core.v1.EnvVar")).optional().describe("Environment variables, as in a pod."),
  envFrom: z.string().optional().describe("A Secret whose keys become environment variables."),
  resources: kubernetesType<ResourceRequirements>("core.v1.ResourceRequirements")
    .optional()
    .describe("As in a pod. By default, it requests 50m of CPU and 64Mi of memory."),
  restricted: z
    .boolean()
    .default(false)
    .describe("Meets Pod Security's level restricted. The image must not need root."),
  runAsUser: z
    .int()
    .min(1)
    .optional()
    .describe("With restricted, the user id for an image that names no numeric user."),
  host: z
    .string()
    .max(253)
    .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/)
    .optional()
    .describe("A public host name, which an Ingress leads to the pods. It must be free in the cluster."),
  maxReplicas: z
    .int()
    .min(1)
    .max(100)
    .optional()
    .describe("Turns autoscaling on, which aims at 80% of the requested CPU."),
  smokeTest: z
    .array(z.string())
    .min(1)
    .optional()
    .describe("A command in the image that checks each release, whose address is in URL."),
});

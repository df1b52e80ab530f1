import { join } from "node:path";
import { downloadModule } from "../../testbed/src/index.ts";

/** Resolves to the file of ACK's own CRD for Queue, in the Go module that `ack/go.mod` requires. */
export async function ensureQueueDefinition(signal?: AbortSignal): Promise<string> {
  const module = "github.com/aws-controllers-k8s/sqs-controller";
  const source = await downloadModule({ folder: join(import.meta.dirname, "ack"), module, goEnv: {} }, signal);
  return join(source, "config/crd/bases/sqs.services.k8s.aws_queues.yaml");
}

import { request } from "../api.ts";
import { useLoaded } from "./use-loaded.ts";

export function ControllerNotice() {
  const { value: isAbsent } = useLoaded<boolean>(
    "controller",
    async (signal) => (await request<{ isAbsent: boolean }>("GET", "/slipway/controller", { signal })).body.isAbsent,
    (wasAbsent) => (wasAbsent ? 3000 : 15_000),
  );
  if (!isAbsent) return null;
  return (
    <p class="notice warning" role="alert">
      <strong>No controller is running.</strong> Workloads keep running, but orders, edits and repairs wait, and a
      status may be out of date. <code>slipway doctor</code> finds the cause.
    </p>
  );
}

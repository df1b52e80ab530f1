import { ensurePrograms, runProgram } from "../../testbed/src/index.ts";
import { kubeconfigTable, slipway } from "../kube-client/kubeconfigs.ts";

const { kubectl } = await ensurePrograms(["kubectl"]);

const noProxy = { HTTPS_PROXY: "", https_proxy: "", NO_PROXY: "", no_proxy: "" };

await kubeconfigTable({
  kubectl: (kubeconfig, env) =>
    runProgram(kubectl, ["get", "--raw", "/seen"], {
      env: { ...noProxy, ...env, KUBECONFIG: kubeconfig, KUBERC: "off" },
    }),
  slipway,
});

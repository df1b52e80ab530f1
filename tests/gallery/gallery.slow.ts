/** The failures that users meet most. After a change of words, run this file with `-u`, and read `entries/` as a newcomer would. */
import { join } from "node:path";
import { playScenes, type Scene } from "./play.ts";
import { explained, failedOrder, refusedRevision, stoppedRelease } from "./plots.ts";

const web = 'deployment("web");';
const badMigration = `job("migrate", "echo 'ERROR: column price already exists'; exit 1")`;
const rbac = "rbac.authorization.k8s.io";
const mounting = (id: string): string =>
  `claim("${id}"); deployment("web", { volumeMounts: [{ name: "data", mountPath: "/data" }], podSpec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name + "-${id}" } }] } });`;

const ofInstances: Record<string, Scene> = {
  "mistyped-schedule": failedOrder(
    "Worker",
    'for (const id of ["producer", "cleaner"]) cronJob(id, spec.schedule ?? "@daily");',
    { spec: { schedule: "0 3 * *" } },
  ),
  "render-has-a-bug": failedOrder("Mailer", "settings({ host: spec.relay && spec.relay.server.host });", {
    spec: { relay: { port: 25 } },
  }),
  "render-refuses-the-spec": failedOrder(
    "Broker",
    'if (spec.replicas === 2) throw new Error("spec.replicas must be odd");',
    { spec: { replicas: 2 } },
  ),
  "child-not-in-creates": failedOrder("Runner", 'if (spec.account) add("v1", "ServiceAccount", "account");', {
    spec: { account: true },
  }),
  "name-is-taken": failedOrder("Portal", "settings({});", {
    prepare: (stage) => stage.kubectl("create configmap shop-settings"),
  }),
  "name-does-not-suit-a-child": failedOrder("Report", 'cronJob("nightly-export", "@daily");', {
    name: "quarterly-sales-figures-for-northern-europe",
  }),
  "role-may-not-be-bound": failedOrder("Workspace", {
    members: `creates: ["rolebindings.${rbac}"],`,
    render: `add("${rbac}/v1", "RoleBinding", "members", { roleRef: { apiGroup: "${rbac}", kind: "ClusterRole", name: "edit" } });`,
  }),
  "install-hook-fails": explained("Ledger", `${web} hook(${badMigration}, "pre-install");`, "has failed"),
  "quota-is-full": explained("Archive", 'claim("data", undefined, spec.size);', "exceeded quota", {
    spec: { size: "50Gi" },
    prepare: (stage) => stage.kubectl("create quota storage --hard requests.storage=10Gi"),
  }),
  "image-cannot-be-pulled": explained(
    "Preview",
    'for (const id of ["web", "api"]) deployment(id, { image: spec.image ?? "shop", failure: "ImagePullBackOff" });',
    "same fault",
    { spec: { image: "registry.example.com/shop:lates" } },
  ),
  "secret-is-missing": explained(
    "Checkout",
    'deployment("web", { envFrom: [{ secretRef: { name: spec.secret ?? name } }] });',
    "not found",
    { spec: { secret: "payment-keys" } },
  ),
  "storage-class-is-missing": explained("Bucket", 'claim("data", spec.storageClass);', "not found", {
    spec: { storageClass: "fast" },
  }),
  "operator-is-missing": explained(
    "Domain",
    {
      members: 'creates: ["certificates.cert-manager.io"],',
      render: 'add("cert-manager.io/v1", "Certificate", "tls", { spec: {} });',
    },
    "does not serve",
  ),
  "nested-instance-fails": explained(
    "Site",
    { members: 'creates: ["databases.acme.example"],', render: 'add("acme.example/v1", "Database", "db", { spec });' },
    "Invalid value",
    {
      spec: { backupSchedule: "nightly" },
      async prepare(stage) {
        await stage.publish('cronJob("dump", spec.backupSchedule ?? "@daily");', "Backup");
        await stage.publish(
          {
            members: 'creates: ["backups.acme.example"],',
            render: 'add("acme.example/v1", "Backup", "backup", { spec });',
          },
          "Database",
        );
      },
    },
  ),
  "generated-secret-is-lost": {
    kind: "Vault",
    async play(stage) {
      await stage.publish('add("v1", "Secret", "login", { stringData: { password: secret("password") } });');
      await stage.order().then(() => stage.until());
      await stage.kubectl("delete secret -l slipway/secrets-of");
      await stage.until("Restore it");
      await stage.show(`explain vault/shop -n ${stage.namespace}`, 0);
      await stage.describeInstance();
    },
  },
  "action-fails": {
    kind: "Catalog",
    async play(stage) {
      await stage.publish(`action(job("backup", "echo 'upload refused: bucket is full'; exit 2"), "backup");`);
      await stage.order().then(() => stage.until());
      await stage.show(`kinds run catalog/shop backup -n ${stage.namespace}`);
    },
  },
};

const schemaWith = (field: string): string =>
  JSON.stringify({ type: "object", required: [field], properties: { [field]: { type: "string" } } });

const ofAuthors: Record<string, Scene> = {
  "mistyped-config-key": {
    kind: "Router",
    play(stage) {
      stage.write("production.yaml", "domian: example.com\n");
      return stage.show(
        `apply ${stage.writeModule({ members: `config: ${schemaWith("domain")},`, render: web })} --config production.yaml`,
      );
    },
  },
  "mistyped-field-of-a-child": {
    kind: "Frontend",
    play(stage) {
      stage.writeInstance();
      return stage.show(
        `kinds render ${stage.writeModule('deployment("web", { imagePullPolicey: "Always" });')} shop.yaml`,
      );
    },
  },
  "revision-throws": refusedRevision(
    "Forum",
    "settings({});",
    "settings({ from: spec.mail && spec.mail.sender.address });",
    { spec: { mail: {} } },
  ),
  "revision-unmounts-data": refusedRevision("Album", mounting("data"), mounting("files")),
  "revision-changes-an-immutable-field": refusedRevision(
    "Importer",
    'job("seed", "echo 1");',
    'job("seed", "echo 2");',
  ),
  "revision-requires-a-new-field": refusedRevision("Tracker", "settings({});", {
    members: `spec: ${schemaWith("owner")},`,
    render: "settings({});",
  }),
};

const waits = { waits: true } as const;
const wrongHost = `
  add("v1", "Secret", "db", { stringData: { DB_HOST: "postgress.databases", DB_PASSWORD: secret("db") } });
  job("migrate", "echo 'could not translate host name postgress.databases'; exit 2", { envFrom: [{ secretRef: { name: name + "-db" } }] });`;

const ofReleases: Record<string, Scene> = {
  "release-cannot-pull": stoppedRelease(
    "Storefront",
    web,
    'deployment("web", { image: "registry.example.com/shop:1.5", failure: "ImagePullBackOff" });',
    waits,
  ),
  "release-crashes": stoppedRelease("WebApp", web, 'deployment("web", { failure: "CrashLoopBackOff" });', waits),
  "release-finds-no-node": stoppedRelease(
    "Encoder",
    web,
    'deployment("web", { podSpec: { nodeSelector: { pool: "gpu" } } });',
    waits,
  ),
  "release-lacks-a-config-map": stoppedRelease(
    "Notebook",
    web,
    'deployment("web", { envFrom: [{ configMapRef: { name: "feature-flags" } }] });',
    waits,
  ),
  "release-exceeds-a-quota": stoppedRelease("Chat", web, `${web} deployment("cache");`, {
    ...waits,
    prepare: (stage) => stage.kubectl("create quota small --hard pods=3"),
  }),
  "release-has-a-wrong-host": stoppedRelease("Helpdesk", web, web + wrongHost),
  "release-fails-its-hook": stoppedRelease(
    "Invoicer",
    web,
    `deployment("web", { image: "shop:2" }); hook(${badMigration}, "pre-upgrade");`,
  ),
  "release-fails-its-verification": stoppedRelease(
    "Booking",
    'settings({ path: "/" }); verify(job("request", "true"));',
    `settings({ path: "/v2" }); verify(job("request", "echo 'GET /v2 answered 503'; exit 1"));`,
  ),
};

playScenes({ ...ofInstances, ...ofAuthors, ...ofReleases }, join(import.meta.dirname, "entries"));

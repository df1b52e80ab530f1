export { checkConnection, type Dashboard, startDashboard, usualPort } from "./listen.ts";
export type { LoginOptions } from "./login/options.ts";

import { useEffect, useRef } from "preact/hooks";
import { ApiError, RejectedError, request } from "./api.ts";
import type { Kind } from "./catalog/kind.ts";
import { hasLogin } from "./login.ts";
import { Page } from "./page.tsx";
import { loadAccount } from "./shell/account.ts";
import { ConnectionBanner } from "./shell/banner.tsx";
import { ControllerNotice } from "./shell/controller-notice.tsx";
import { RejectedPage, SignInPage, SignOut } from "./shell/login-page.tsx";
import logo from "./shell/logo.svg";
import { NamespacePage } from "./shell/namespace-page.tsx";
import { Heading, Pending } from "./shell/parts.tsx";
import { Picker } from "./shell/picker.tsx";
import { goTo, linkTo, useRoute } from "./shell/route.ts";
import { useLoaded } from "./shell/use-loaded.ts";
import { useNamespace } from "./shell/use-namespace.ts";

export function App() {
  const route = useRoute();
  const account = useLoaded("account", loadAccount);
  const catalog = useLoaded<Kind[]>(
    "catalog",
    async (signal) => (await request<{ kinds: Kind[] }>("GET", "/slipway/catalog", { signal })).body.kinds,
    () => 20_000,
  );
  const [named, page = "catalog", ...rest] = route;
  const { namespace, can, usable, offered, error, refreshRights } = useNamespace(named, account.value, catalog.value);
  // Once a page has been shown, it may hold typed input, so only a banner says that the session has ended.
  const isLockedOut = hasLogin() && !account.value && account.error instanceof ApiError && account.error.code === 401;

  const main = useRef<HTMLElement>(null);
  const place = route.join("/");
  const shown = useRef(place);
  useEffect(() => {
    if (shown.current === place) return;
    shown.current = place;
    if (page === "catalog") for (const refresh of [catalog.refresh, refreshRights]) refresh();
    // Arrow keys change a closed select at once, so it must keep the focus.
    if (document.activeElement?.tagName !== "SELECT") main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [place]);

  const tab = page === "order" ? "catalog" : page === "edit" ? "instances" : page;
  const pick = (next: string): void => {
    if (page === "order" || page === "platform") goTo(next, page, ...rest);
    else goTo(next, tab, ...rest.slice(0, 1));
  };
  const tabs = ["Catalog", "Instances", ...(account.value?.runsPlatform ? ["Platform"] : [])];
  function content() {
    const kinds = catalog.value;
    if (isLockedOut) return account.error instanceof RejectedError ? <RejectedPage /> : <SignInPage />;
    if (kinds && namespace === undefined && usable) return <NamespacePage usable={usable} kinds={kinds} />;
    if (kinds && namespace !== undefined && can)
      return (
        <Page
          key={[namespace, page, ...rest].join("/")}
          route={[page, ...rest]}
          namespace={namespace}
          kinds={kinds}
          can={can}
        />
      );
    return (
      <>
        <Heading title="Dashboard" />
        <Pending error={account.error ?? catalog.error ?? error} />
      </>
    );
  }
  return (
    <>
      <header class="top">
        <button type="button" class="button skip" onClick={() => main.current?.focus()}>
          Skip to content
        </button>
        <a class="brand" href={namespace === undefined ? "#/" : linkTo(namespace, "catalog")}>
          <img src={logo} alt="" width="26" height="26" />
          Slipway
        </a>
        {namespace !== undefined && !isLockedOut && (
          <nav class="tabs" aria-label="Main">
            {tabs.map((name) => (
              <a
                key={name}
                href={linkTo(namespace, name.toLowerCase())}
                aria-current={name.toLowerCase() === tab ? "page" : undefined}
              >
                {name}
              </a>
            ))}
          </nav>
        )}
        {account.value && namespace !== undefined && (
          <Picker tenants={account.value.tenants} namespaces={offered} namespace={namespace} onPick={pick} />
        )}
        {account.value && (
          <span class="user" title={`${account.value.user} on ${account.value.server}`}>
            {account.value.user.replace(/^system:serviceaccount:/, "")}
          </span>
        )}
        {account.value && hasLogin() && <SignOut />}
      </header>
      <main ref={main} tabIndex={-1}>
        {!isLockedOut && <ConnectionBanner />}
        {account.value && <ControllerNotice />}
        {content()}
      </main>
    </>
  );
}

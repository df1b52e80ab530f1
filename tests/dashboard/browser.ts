import axe from "axe-core";
import { type Browser, chromium, type Locator, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished } from "vitest";
import { launchOptions } from "../../scripts/chromium.mjs";

export const patience = { timeout: Number(process.env.SLIPWAY_PATIENCE_MS ?? 120_000), interval: 50 };

/** A person with a browser profile of their own. */
export class Visitor {
  readonly page: Page;
  /** The requests that change an object, dry runs apart. */
  readonly writes: { method: string; body: unknown }[] = [];

  constructor(page: Page) {
    this.page = page;
    page.on("request", (request) => {
      const isWrite = request.method() !== "GET" && !/dryRun=All|\/selfsubject\w+$/.test(request.url());
      if (isWrite) this.writes.push({ method: request.method(), body: request.postDataJSON() });
    });
  }

  /** Follows a bookmark, such as `default/catalog`. */
  async goTo(route: string): Promise<void> {
    await this.page.evaluate(`location.hash = ${JSON.stringify(`#/${route}`)}`);
  }

  button(name: string): Locator {
    return this.page.getByRole("button", { name, exact: true });
  }

  link(name: string): Locator {
    return this.page.getByRole("link", { name, exact: true });
  }

  heading(name: string): Locator {
    return this.page.getByRole("heading", { name, exact: true });
  }

  field(label: string): Locator {
    return this.page.getByRole("main").getByLabel(label, { exact: true }).filter({ visible: true });
  }

  /** Waits until the text is visible. */
  see(text: string | RegExp, within = this.page.getByRole("main")): Promise<void> {
    return within.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** How often the visible text of the page matches a global pattern. */
  async timesShown(pattern: RegExp): Promise<number> {
    return [...(await this.page.getByRole("main").allInnerTexts()).join().matchAll(pattern)].length;
  }

  /** Waits until the page of an instance shows the state. */
  seeState(state: string): Promise<void> {
    return this.see(state, this.page.locator(".heading-title"));
  }

  /** Reviews and confirms a form, and waits for the page of its instance. */
  async submit(action: "Create" | "Save"): Promise<void> {
    await this.button("Review").click();
    await this.button(action).click();
    await this.heading("Objects").waitFor();
  }

  /** Presses a button that asks back, and agrees. */
  async confirm(verb: string, subject: string): Promise<void> {
    await this.button(`${verb} ${subject}`).click();
    await this.button(verb).click();
    await this.page.getByRole("dialog").waitFor({ state: "detached" });
  }

  /** Goes from the dashboard's sign-in page through the form of the tests' provider. */
  async signIn(user: string): Promise<void> {
    await this.link("Sign in").click();
    await this.page.getByLabel("User").fill(user);
    await this.button("Log in").click();
  }

  /** Checks that the page is accessible and fits a phone. With `SLIPWAY_SCREENSHOTS`, saves pictures in that folder. */
  async look(name: string): Promise<void> {
    const folder = process.env.SLIPWAY_SCREENSHOTS;
    for (const width of [375, 1280]) {
      await this.page.setViewportSize({ width, height: 720 });
      if (folder) await this.page.screenshot({ path: `${folder}/${name}-${width}.png`, fullPage: true });
      expect(await this.page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(width);
    }
    await this.expectAccessible();
  }

  /** Runs axe, in light and dark. */
  async expectAccessible(): Promise<void> {
    await this.page.evaluate(`if (!window.axe) { ${axe.source} }; 0`);
    for (const colorScheme of ["dark", "light"] as const) {
      await this.page.emulateMedia({ colorScheme });
      const only = colorScheme === "dark" ? { runOnly: ["color-contrast"] } : {};
      const options = JSON.stringify({ preload: false, resultTypes: ["violations"], ...only });
      // A live page can change while axe reads it.
      const check = async () =>
        (await this.page.evaluate<axe.Result[]>(`axe.run(${options}).then((all) => all.violations)`)).flatMap(
          ({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`),
        );
      await expect.poll(check, patience).toEqual([]);
    }
  }
}

/**
 * One Chromium for a file. The result opens a link for one test, which then fails on an uncaught error, a dialog, a
 * violation of the content security policy, or a request to another origin than the link's and the login provider's.
 */
export function useBrowser(): (link: string, provider?: string) => Promise<Visitor> {
  let browser: Browser;
  beforeAll(async () => {
    browser = await chromium.launch(launchOptions());
  });
  afterAll(() => browser?.close());
  return async (link, provider) => {
    const context = await browser.newContext({ reducedMotion: "reduce", ignoreHTTPSErrors: provider !== undefined });
    context.setDefaultTimeout(patience.timeout);
    const faults: string[] = [];
    await context.exposeFunction("reportFault", (fault: string) => faults.push(fault));
    await context.addInitScript(
      `addEventListener("securitypolicyviolation", (event) => reportFault(event.violatedDirective + " " + event.blockedURI))`,
    );
    context.on("weberror", (error) => faults.push(String(error.error().stack)));
    context.on("dialog", (dialog) => {
      faults.push(`dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    context.on("request", (request) => {
      const url = new URL(request.url());
      if (url.protocol !== "data:" && ![new URL(link).origin, provider].includes(url.origin))
        faults.push(`request: ${url}`);
    });
    const page = await context.newPage();
    let shown = "";
    onTestFailed(() => void process.stderr.write(`The page showed:\n${shown}\n`));
    onTestFinished(async () => {
      shown = await page.locator("body").allInnerTexts().then(String, String);
      await context.close();
      expect(faults).toEqual([]);
    });
    await page.goto(link);
    if (provider === undefined) await page.getByRole("navigation", { name: "Main" }).waitFor();
    return new Visitor(page);
  };
}

import { useEffect, useState } from "preact/hooks";
import { request } from "../api.ts";
import { hasLogin, signInLink } from "../login.ts";
import { type Connection, currentToken, followConnection } from "../session.ts";

/** Says that requests fail, until they work again. It never leaves the page, which may hold typed input. */
export function ConnectionBanner() {
  const [connection, setConnection] = useState<Connection>("connected");
  useEffect(() => followConnection(setConnection), []);
  useEffect(() => {
    if (connection === "connected") return undefined;
    // The outcome of any request updates the connection.
    const timer = setInterval(() => void request("GET", "/api/v1").catch(() => {}), 2000);
    return () => clearInterval(timer);
  }, [connection]);
  if (connection === "connected") return null;
  if (connection === "unreachable") {
    return (
      <p class="banner notice warning" role="alert">
        <strong>The server cannot be reached.</strong> Reconnecting… What you have typed stays here.
      </p>
    );
  }
  const isLocal = !hasLogin() && (currentToken() !== "" || ["127.0.0.1", "localhost"].includes(location.hostname));
  return (
    <p class="banner notice error" role="alert">
      <strong>{connection === "rejected" ? "The cluster rejects your token." : "Sign in again."}</strong>{" "}
      {isLocal ? (
        "Open the link that slipway printed, or renew the credentials of your kubeconfig."
      ) : (
        <a href={hasLogin() ? signInLink() : "./"} target="_blank" rel="noopener">
          Sign in from a new tab.
        </a>
      )}{" "}
      What you have typed stays here.
    </p>
  );
}

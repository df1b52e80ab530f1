import { render } from "preact";
import { App } from "./app.tsx";
import "./shell/base.css";
import "./shell/shell.css";
import "./catalog/catalog.css";
import "./instances/instances.css";
import "./platform/platform.css";

render(<App />, document.body);

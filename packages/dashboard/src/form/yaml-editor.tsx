import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { Transaction } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

const look = [
  EditorView.theme({
    "&": { color: "var(--text)", fontSize: "13px", maxHeight: "calc(100vh - 14rem)" },
    "&.cm-focused": { outline: "2px solid var(--accent)" },
    ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.6" },
    ".cm-content": { caretColor: "var(--text)", minHeight: "10rem" },
    ".cm-gutters": { background: "var(--surface)", border: "none", color: "var(--muted)" },
  }),
  syntaxHighlighting(
    HighlightStyle.define([
      { tag: tags.propertyName, color: "var(--accent)" },
      { tag: tags.comment, color: "var(--muted)" },
    ]),
  ),
];

/** To type over coloured text, Chromium writes a style attribute, which the content security policy refuses. */
const typeOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, editor) {
    if (inputType !== "insertText" || data === null || editor.state.selection.main.empty) return false;
    editor.dispatch(editor.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    return true;
  },
});

interface YamlEditorProps {
  readonly text: string;
  readonly onType: (text: string) => void;
}

export function YamlEditor({ text, onType }: YamlEditorProps): VNode {
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const tell = useRef(onType);
  tell.current = onType;

  useLayoutEffect(() => {
    // In a shadow root, CodeMirror adopts its styles. Elsewhere it adds a <style>, which the content security policy refuses.
    const root = host.current?.attachShadow({ mode: "open" });
    if (root === undefined) return;
    const extensions = [
      lineNumbers(),
      history(),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      yaml(),
      look,
      typeOverSelection,
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": "spec as YAML", tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, transactions, state }) => {
        const isTyped = !transactions.some((each) => each.annotation(Transaction.remote));
        if (docChanged && isTyped) tell.current(state.doc.toString());
      }),
    ];
    view.current = new EditorView({ parent: root, root, extensions });
    return () => view.current?.destroy();
  }, []);

  useLayoutEffect(() => {
    const doc = view.current?.state.doc;
    if (doc === undefined || doc.toString() === text) return;
    const annotations = [Transaction.remote.of(true), Transaction.addToHistory.of(false)];
    view.current?.dispatch({ changes: { from: 0, to: doc.length, insert: text }, annotations });
  }, [text]);

  return <div id="yaml-editor" ref={host} />;
}

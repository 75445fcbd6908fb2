/** The script with which a page on another machine reloads after an edit. */
import type { Plugin } from 'vite'

export const RELOAD_SCRIPT = 'tickmesh-reload.js'
const POLL_MS = 1_000

/** The script fetches itself until it has another version. Unlike a socket, that also works after a phone has slept. */
export function reloadScript(version: string): string {
  return `{
const { src } = document.currentScript
const poll = async () => {
  const text = await fetch(src).then((answer) => (answer.ok ? answer.text() : ''), () => '').catch(() => '')
  if (text !== '' && !text.includes('<${version}>')) location.reload()
  else setTimeout(poll, ${POLL_MS})
}
setTimeout(poll, ${POLL_MS})
}
`
}

/** Makes a built page load the script. The build's own file is empty, so that friends do not poll through a tunnel. */
export function reloadScriptInBuild(base: string): Plugin {
  return {
    name: 'tickmesh:reload-script',
    generateBundle() {
      this.emitFile({ type: 'asset', fileName: RELOAD_SCRIPT, source: '' })
    },
    transformIndexHtml: () => [{ tag: 'script', attrs: { src: base + RELOAD_SCRIPT }, injectTo: 'body' }],
  }
}

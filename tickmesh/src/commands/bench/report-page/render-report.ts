/**
 * Renders the HTML report as a single file that works offline. The figures are part of its text. Its script only adds
 * tooltips and charts. A content security policy forbids the page to load anything.
 */
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { build, type Rolldown } from 'vite'
import { RUNS_FROM_SOURCES } from '../../../project/runs-from-sources.ts'
import type { Comparison } from '../compare-results.ts'
import type { LoadResult } from '../load/load-result.ts'
import type { GameResult } from '../network-grid/game-result.ts'
import { comparisonSection } from './comparison-section.ts'
import { gameHead, gameSection } from './game-section.ts'
import { loadSection } from './load-section.ts'
import { dataBlock, html, type SafeHtml, scriptBlock, styleBlock } from './safe-html.ts'

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:"

/** Later style sheets override earlier ones, so the order matters. */
const STYLES = ['colours', 'page', 'heat-maps', 'details', 'media']

interface Report {
  readonly sections: readonly (SafeHtml | undefined)[]
  /** What the script reads. */
  readonly data: object
  readonly script: URL
  readonly moreStyles?: readonly URL[]
}

export function renderReport(result: GameResult | LoadResult, comparison: Comparison | undefined): Promise<string> {
  const script = new URL(`page/main.${RUNS_FROM_SOURCES ? 'ts' : 'js'}`, import.meta.url)
  const compared = comparisonSection(comparison)
  if (result.kind === 'load') return renderPage({ sections: [loadSection(result), compared], data: {}, script })
  return renderPage({ sections: [gameHead(result), compared, gameSection(result)], data: { quality: result }, script })
}

export async function renderPage({ sections, data, script, moreStyles = [] }: Report): Promise<string> {
  const [code, styles] = await Promise.all([pageScript(script), pageStyles(moreStyles)])
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>Tickmesh bench report</title>
${styleBlock(styles)}</head><body><main>
${sections.filter((section) => section !== undefined)}
</main>
<div id="tooltip" role="status" hidden></div>
<dialog id="closely" aria-label="One condition in detail"></dialog>
${dataBlock('data', data)}
${scriptBlock(code)}
</body></html>`
  return page.text
}

async function pageStyles(more: readonly URL[]): Promise<string> {
  const plots = createRequire(import.meta.url).resolve('uplot/dist/uPlot.min.css')
  const own = STYLES.map((name) => new URL(`page/${name}.css`, import.meta.url))
  const sheets = await Promise.all([plots, ...own, ...more].map((file) => readFile(file, 'utf8')))
  return sheets.join('\n')
}

async function pageScript(entry: URL): Promise<string> {
  const result = await build({
    configFile: false,
    root: fileURLToPath(new URL('.', entry)),
    logLevel: 'error',
    mode: 'production',
    publicDir: false,
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      reportCompressedSize: false,
      rollupOptions: {
        input: fileURLToPath(entry),
        output: { format: 'iife' },
      },
    },
  })
  const outputs = (Array.isArray(result) ? result : [result]) as readonly Rolldown.RolldownOutput[]
  return outputs
    .flatMap(({ output }) => output)
    .map((file) => (file.type === 'chunk' ? file.code : ''))
    .join('\n')
}

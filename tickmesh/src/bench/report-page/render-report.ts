/**
 * Renders the HTML report as a single file that works offline. The figures are part of its text. Its script only adds
 * tooltips and charts. A content security policy forbids the page to load anything.
 */
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { build, type Rolldown } from 'vite'
import { RUNS_FROM_SOURCES } from '../../project/runs-from-sources.ts'
import type { Comparison } from '../compare.ts'
import type { GameResult } from '../grid/game-result.ts'
import type { LatencyResult } from '../latency-result.ts'
import type { LoadResult } from '../load/load-result.ts'
import type { QualityResult } from '../quality-result.ts'
import { comparisonSection } from './comparison-section.ts'
import { gameHead, gameSection } from './game-section.ts'
import { headSection, targetsSection } from './head-section.ts'
import { dataBlock, html, scriptBlock, styleBlock } from './html.ts'
import { latencySection } from './latency-section.ts'
import { loadSection } from './load-section.ts'
import { qualitySection } from './quality-section.ts'

export interface ReportInput {
  readonly quality?: QualityResult | undefined
  readonly latency?: LatencyResult | undefined
  /** A report has one of these two results of an author's game, or those of Tickmesh's own benches above. */
  readonly game?: GameResult
  readonly load?: LoadResult
  readonly comparison?: Comparison | undefined
  /** When the results were measured, as free text. Not shown if left out. */
  readonly date?: string | undefined
}

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:"

/** Later style sheets override earlier ones, so the order matters. */
const STYLES = ['colours', 'page', 'heat-maps', 'details', 'latency', 'media']

export async function renderReport(input: ReportInput): Promise<string> {
  const [script, styles] = await Promise.all([pageScript(), pageStyles()])
  const { quality, latency, game, load, comparison } = input
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>Tickmesh bench report</title>
${styleBlock(styles)}</head><body><main>
${(game && gameHead(game)) ?? (load && loadSection(load)) ?? headSection(input)}
${targetsSection(quality)}
${comparisonSection(comparison)}
${game && gameSection(game)}${qualitySection(quality)}
${latencySection(latency)}
</main>
<div id="tooltip" role="status" hidden></div>
<dialog id="closely" aria-label="One condition in detail"></dialog>
${dataBlock('data', { quality: quality ?? game, latency })}
${scriptBlock(script)}
</body></html>`
  return page.text
}

async function pageStyles(): Promise<string> {
  const plots = createRequire(import.meta.url).resolve('uplot/dist/uPlot.min.css')
  const own = STYLES.map((name) => new URL(`page/${name}.css`, import.meta.url))
  const sheets = await Promise.all([plots, ...own].map((file) => readFile(file, 'utf8')))
  return sheets.join('\n')
}

async function pageScript(): Promise<string> {
  const result = await build({
    configFile: false,
    root: fileURLToPath(new URL('page/', import.meta.url)),
    logLevel: 'error',
    mode: 'production',
    publicDir: false,
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      reportCompressedSize: false,
      rolldownOptions: {
        input: fileURLToPath(new URL(`page/main.${RUNS_FROM_SOURCES ? 'ts' : 'js'}`, import.meta.url)),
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

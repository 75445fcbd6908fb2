/** The two places in which the memory bench runs clients: a process of Node, and a page in Chromium. */
import { readFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { Child } from '../child.ts'
import { buildBench } from '../load/build-servers.ts'
import type { HerdProcess } from './herd-process.ts'
import type * as Play from './play.ts'

/** Chromium gives free memory back to the operating system a moment after a collection. */
const PURGE_MS = 1_000
/** A young generation of a fixed size does not grow or shrink during the measurement. */
const FLAGS = ['--min-semi-space-size=1', '--max-semi-space-size=1']

/** In the page, `page.ts` sets this. */
declare const herd: typeof Play

interface Usage {
  /** Memory that the operating system has given to the process. */
  readonly residentBytes: number
  /** The lengths of all ArrayBuffers. Parts that were never written are only addresses. */
  readonly reservedBytes: number
  /** The number of units in the last display frame. */
  readonly drawn: number
}

export interface Measured {
  cpuMs(): Promise<number>
  /** Collects garbage first. */
  usage(): Promise<Usage>
  stop(): Promise<void>
}

export interface Players extends Measured {
  play(visit: Play.Visit): Promise<unknown>
  leave(): Promise<unknown>
}

export function startProcess(name: string, { program }: Builds): Players & { readonly child: Child<HerdProcess> } {
  const child = new Child<HerdProcess>(name, program, {}, { flags: FLAGS })
  return {
    child,
    play: (visit) => child.ask('play', visit),
    leave: () => child.ask('leave'),
    cpuMs: () => child.ask('cpuMs'),
    usage: () => child.ask('usage'),
    stop: () => child.stop(),
  }
}

export interface Builds {
  readonly program: URL
  /** The page's script. Undefined if no browser is measured. */
  readonly script: string | undefined
}

export async function buildAll(withPage: boolean): Promise<Builds> {
  const folder = await buildBench('memory', ['herd-process'])
  return { program: new URL('herd-process.js', folder), script: withPage ? await buildScript() : undefined }
}

async function buildScript(): Promise<string> {
  const input = fileURLToPath(new URL('page.ts', import.meta.url))
  const { output } = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, modulePreload: false, rolldownOptions: { input, output: { codeSplitting: false } } },
  })) as Rolldown.RolldownOutput
  return output[0].code
}

/** Opens a page of the server at `port`. Needs Linux, because it reads the memory of the page's process in /proc. */
export async function startPage(script: string, port: number): Promise<Players> {
  const browser = await launchChromium(`--js-flags=${FLAGS.join(' ')}`)
  try {
    const page = await browser.newPage()
    await page.goto(`http://127.0.0.1:${port}/healthz`)
    await page.addScriptTag({ type: 'module', content: script })
    await page.waitForFunction(() => 'herd' in globalThis)
    const [ofBrowser, ofPage] = [await browser.newBrowserCDPSession(), await page.context().newCDPSession(page)]
    const renderer = async () => {
      const { processInfo } = await ofBrowser.send('SystemInfo.getProcessInfo')
      // Chromium keeps idle renderers for later pages.
      const renderers = processInfo.filter(({ type }) => type === 'renderer')
      return renderers.reduce((busiest, each) => (each.cpuTime > busiest.cpuTime ? each : busiest))
    }
    return {
      play: (visit) => page.evaluate((to) => herd.play(to), visit),
      leave: () => page.evaluate(() => herd.leave()),
      cpuMs: async () => (await renderer()).cpuTime * 1000,
      async usage() {
        await ofPage.send('HeapProfiler.collectGarbage')
        await ofPage.send('Memory.simulatePressureNotification', { level: 'critical' })
        await sleep(PURGE_MS)
        const status = await readFile(`/proc/${(await renderer()).id}/status`, 'utf8')
        const residentBytes = Number(status.match(/^RssAnon:\s*(\d+)/m)?.[1]) * 1024
        const { backingStorageSize: reservedBytes } = await ofPage.send('Runtime.getHeapUsage')
        return { residentBytes, reservedBytes, drawn: await page.evaluate(() => herd.drawnUnits()) }
      },
      stop: () => browser.close(),
    }
  } catch (error) {
    await browser.close()
    throw error
  }
}

/** What `tickmesh cluster` shows: the table, the latest messages, and the keys. */
import { styleText } from 'node:util'
import type { ShardRow } from '../../supervisor/shard-process.ts'
import { type Commands, KEYS_HELP } from './keyboard-commands.ts'
import { tableOf } from './status-table.ts'
import { TerminalScreen } from './terminal-screen.ts'

/** How often the table is printed if the output is not a terminal, in ms. */
const PRINT_MS = 5_000
const SAID_LINES = 6

export interface ShownCluster {
  /** Stands above the table of a region. */
  readonly title?: string | undefined
  readonly rows: readonly ShardRow[]
}

export class ClusterDisplay {
  readonly #screen = new TerminalScreen()
  readonly #said: string[] = []
  #shownMs = performance.now()

  /** In a terminal, the table is always due. */
  get isDue(): boolean {
    return this.#screen.watched || performance.now() - this.#shownMs >= PRINT_MS
  }

  readonly say = (line: string, about?: { readonly event: string }): void => {
    if (!this.#screen.watched) process.stdout.write(`${line}\n`)
    // The end of an answer often has the remedy. Warnings of shards are cut, so that they do not push answers out.
    this.#said.push(...(about?.event === 'shard-output' ? [line] : wrapped(line, this.#screen.width - 1)))
    this.#said.splice(0, this.#said.length - SAID_LINES)
  }

  show(clusters: readonly ShownCluster[], { chosen, folder }: Commands): void {
    this.#shownMs = performance.now()
    const { colours, width, watched } = this.#screen
    const table = clusters.flatMap(({ title, rows }) => {
      const lines = tableOf(rows, { colours, width })
      // Without empty lines, three regions fit into a small terminal.
      return title === undefined ? lines : [title, ...lines.filter((line) => line !== '')]
    })
    const shard = chosen === '' ? 'Type the number of a shard, then a key:' : `shard ${chosen}:`
    const keys = folder === undefined ? [shard, KEYS_HELP] : [`Folder of the build (Esc cancels): ${folder}`]
    const dimmed = keys.map((line) => (colours ? styleText('dim', line, { validateStream: false }) : line))
    this.#screen.show(watched ? ['', ...table, '', ...this.#said, '', ...dimmed] : table)
  }
}

/** Breaks a line at spaces. Only a word that is longer than `width` is cut. */
function wrapped(line: string, width: number): string[] {
  return line.match(new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S{${width}}`, 'g')) ?? []
}

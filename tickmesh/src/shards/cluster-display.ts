/** What `tickmesh cluster` shows: the table, the latest messages, and the keys. */
import { styleText } from 'node:util'
import { type Commands, KEYS_HELP } from './commands.ts'
import { Screen } from './screen.ts'
import type { ShardRow } from './shard-process.ts'
import { tableOf } from './table.ts'

/** How often the table is printed if the output is not a terminal, in ms. */
const PRINT_MS = 5_000
const SAID_LINES = 6

export class ClusterDisplay {
  readonly #screen = new Screen()
  readonly #said: string[] = []
  #shownMs = performance.now()

  /** In a terminal, the table is always due. */
  get isDue(): boolean {
    return this.#screen.watched || performance.now() - this.#shownMs >= PRINT_MS
  }

  readonly say = (line: string): void => {
    if (!this.#screen.watched) process.stdout.write(`${line}\n`)
    // The screen would cut a long line, whose end often has the remedy.
    const most = Math.max(1, this.#screen.width - 1)
    this.#said.push(...(line.match(new RegExp(`\\S.{0,${most - 1}}(?=\\s|$)|\\S{${most}}`, 'g')) ?? []))
    this.#said.splice(0, this.#said.length - SAID_LINES)
  }

  show(rows: readonly ShardRow[], { chosen, folder }: Commands): void {
    this.#shownMs = performance.now()
    const { colours, width, watched } = this.#screen
    const table = tableOf(rows, { colours, width })
    const shard = chosen === '' ? 'Type the number of a shard, then a key:' : `shard ${chosen}:`
    const keys = folder === undefined ? [shard, KEYS_HELP] : [`Folder of the build (Esc cancels): ${folder}`]
    const dimmed = keys.map((line) => (colours ? styleText('dim', line, { validateStream: false }) : line))
    this.#screen.show(watched ? ['', ...table, '', ...this.#said, '', ...dimmed] : table)
  }
}

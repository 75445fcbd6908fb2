/** A starter as an author has it: made by `tickmesh new`, with the packed package installed. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { PlayChoices } from '../../../tickmesh/src/commands/bench/bench-player.ts'
import { IMAGE_VARIABLES } from '../../../tickmesh/src/commands/deploy/dockerfile.ts'
import { run } from '../../../tickmesh/test/package/commands.ts'
import type { PackedGame } from '../../../tickmesh/test/package/packed-game.ts'

/** For the starters that play through faults: the entity that a player steers, and a change of its speed. */
export const EDITS = new Map([
  ['football', { entity: 'player', speed: 'player: 250', faster: 'player: 280' }],
  ['land', { entity: 'runner', speed: 'run: 15', faster: 'run: 16' }],
])

interface Installed {
  '../../client-sdk/dist/index': typeof import('@tickmesh/client')
  client: typeof import('../../../tickmesh/src/client.ts')
  'commands/bench/bench-player': typeof import('../../../tickmesh/src/commands/bench/bench-player.ts')
  'commands/bench/load-game-in-worker': typeof import('../../../tickmesh/src/commands/bench/load-game-in-worker.ts')
}

export class StarterGame {
  readonly name: string
  readonly folder: string
  /** Players are the starter's bots, in rooms as large as its bots would fill. */
  readonly choices: PlayChoices
  #builds = 0

  constructor(name: string, parent: string) {
    this.name = name
    this.folder = join(parent, name)
    const file = join(this.folder, 'dist/server/game.mjs')
    this.choices = {
      file,
      roomSize: undefined,
      isRandom: false,
      sendsMessages: false,
      roomOptions: undefined,
      auth: undefined,
      seed: 1,
    }
  }

  static async create({ folder }: PackedGame, name: string): Promise<StarterGame> {
    const game = new StarterGame(name, folder)
    await run(folder, ['npx', 'tickmesh', 'new', name, '--starter', name])
    await run(game.folder, ['npm', 'install', '--prefer-offline'])
    await game.#build()
    return game
  }

  get edits() {
    const edits = EDITS.get(this.name)
    if (edits === undefined)
      throw new Error(`Only these starters play through faults: ${[...EDITS.keys()].join(', ')}.`)
    return edits
  }

  /** Runs `tickmesh deploy compose`, and returns the variables that its files give to the server. */
  async deployedVariables(): Promise<Record<string, string>> {
    await run(this.folder, [
      process.execPath,
      'node_modules/.bin/tickmesh',
      'deploy',
      'compose',
      '--domain',
      'localhost',
    ])
    const yaml = await readFile(join(this.folder, 'compose.yaml'), 'utf8')
    const found = [...yaml.matchAll(/^ +(TICKMESH_\w+): "(?:\$\{\w+:-(.*)\}|(.*))"$/gm)]
    if (found.length === 0) throw new Error('compose.yaml has no variables that this bench can read. Adapt it.')
    return { ...IMAGE_VARIABLES, ...Object.fromEntries(found.map(([, name, usual, fixed]) => [name, usual ?? fixed])) }
  }

  /** The built game uses the installed package, so its players must use that, too. */
  import<Name extends keyof Installed>(name: Name): Promise<Installed[Name]> {
    return import(pathToFileURL(join(this.folder, 'node_modules/tickmesh/lib/tickmesh/dist', `${name}.js`)).href)
  }

  async newestBuild() {
    const { gameCopy } = await this.import('commands/bench/load-game-in-worker')
    return gameCopy(this.choices.file, `build-${this.#builds}`)
  }

  /** The starters have only held keys, which cannot be counted. So this adds the press `tap`, and its sum `taps`. */
  countTaps(): Promise<void> {
    const { entity } = this.edits
    return this.#build(
      ["} from 'tickmesh'", "$&\nimport { press } from 'tickmesh'"],
      ['input: {', '$& tap: press(),'],
      [new RegExp(`entities: \\{[^]*?\\n    ${entity}: \\{[^]*?fields: \\{`), '$& taps: int(0, 65_535),'],
      [new RegExp(`(step\\(${entity}, \\{)(.*)`), `$1 tap,$2\n${entity}.taps += tap`],
    )
  }

  changeStep(): Promise<void> {
    const { speed, faster } = this.edits
    return this.#build([speed, faster])
  }

  async #build(...edits: (readonly [from: string | RegExp, to: string])[]): Promise<void> {
    const file = join(this.folder, 'src/game.ts')
    let text = await readFile(file, 'utf8')
    for (const [from, to] of edits) {
      const edited = text.replace(from, to)
      if (edited === text) throw new Error(`The starter ${this.name} no longer has "${from}". Adapt this bench to it.`)
      text = edited
    }
    await writeFile(file, text)
    await run(this.folder, ['npm', 'run', 'build'])
    this.#builds++
  }
}

/** `tickmesh/phaser` for the players' pages. Its scenes join the stage's server, as in client.ts. */
import type { Game, Shape } from 'tickmesh'
import type { KeepPlayingOptions, Room } from '../../../tickmesh/src/client.ts'
import * as phaser from '../../../tickmesh/src/phaser/index.ts'
import type { PhaserScene } from '../../../tickmesh/src/phaser/phaser-scene.ts'
import { join } from './client.ts'

type Play = (room: Room<Shape>) => unknown
type WithRoom = [room: Room<Shape> | PromiseLike<Room<Shape>>, play: Play]
type WithGame = [game: Game, url: string, options: KeepPlayingOptions<Shape>, play: Play]

export function playInScene(scene: PhaserScene, ...args: WithRoom | WithGame): void {
  if (args.length === 2) return phaser.playInScene(scene, ...args)
  const [game, url, options, play] = args
  phaser.playInScene(scene, game, (asked) => join(game, url, asked), options, play)
}

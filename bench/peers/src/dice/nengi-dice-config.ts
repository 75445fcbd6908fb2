/** The entity, the command and the configuration of the dice game on nengi. */
import nengi from 'nengi/index-es6.js'
import { configOf } from '../nengi-config.ts'

export const UPDATES_PER_SECOND = 20

/** `points` are those of the player who has rolled last, whose seat is `seat`. */
export class TableEntity {
  static readonly protocol = {
    turn: nengi.UInt8,
    dice: nengi.UInt8,
    rolls: nengi.UInt16,
    seat: nengi.UInt8,
    points: nengi.UInt16,
  }

  readonly nid = -1
  turn = 0
  dice = 0
  rolls = 0
  seat = 0
  points = 0
}

export class RollCommand {
  static readonly protocol = {}

  readonly ntype = -1
}

export const DICE_CONFIG = {
  ...configOf(UPDATES_PER_SECOND),
  protocols: { entities: [['Table', TableEntity]], commands: [['Roll', RollCommand]] },
}

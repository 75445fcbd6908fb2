/** The entity, the command and the configuration of the load game on nengi, as the README of nengi describes them. */
import nengi from 'nengi/index-es6.js'
import type { Input } from '../../src/peers/client.ts'
import type { Player } from './game.ts'

const smooth = { type: nengi.Float32, interp: true }

/** nengi finds the protocol of an object by its class. */
class PlayerEntity {
  static readonly protocol = {
    x: smooth,
    y: smooth,
    vx: nengi.Float32,
    vy: nengi.Float32,
    aim: { type: nengi.RotationFloat32, interp: true },
    hp: nengi.UInt8,
    dashes: nengi.UInt32,
  }

  readonly nid = -1
}

class MoveCommand {
  static readonly protocol = {
    x: nengi.Int4,
    y: nengi.Int4,
    aim: nengi.Float32,
    fire: nengi.Boolean,
    dash: nengi.Boolean,
  }

  readonly ntype = -1
}

export function entityOf(player: Player): Player {
  return Object.assign(new PlayerEntity(), player)
}

export function commandOf(input: Input): Input {
  return Object.assign(new MoveCommand(), input)
}

export function configOf(hz: number): object {
  return {
    UPDATE_RATE: hz,
    ID_PROPERTY_NAME: 'nid',
    ID_BINARY_TYPE: nengi.UInt16,
    TYPE_PROPERTY_NAME: 'ntype',
    TYPE_BINARY_TYPE: nengi.UInt8,
    // The game rewinds no shots.
    USE_HISTORIAN: false,
    // Once a second. By default, each client would answer a ping in each tick, and so send twice as many messages.
    PING_PONG_TICK_INTERVAL: hz,
    HIDE_LOGO: true,
    protocols: { entities: [['Player', PlayerEntity]], commands: [['Move', MoveCommand]] },
  }
}

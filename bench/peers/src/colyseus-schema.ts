/** The state and the input of the load game on Colyseus. Quantized fields take half the bytes of floats. */
import { schema, t } from '@colyseus/schema'
import { FIELD_SIZE } from '../../src/load/drive.ts'

const place = () => t.quantized({ min: 0, max: FIELD_SIZE })
const speed = () => t.quantized({ min: -512, max: 512 })

export const PlayerState = schema(
  { x: place(), y: place(), vx: speed(), vy: speed(), aim: t.angle(), hp: t.uint8(), dashes: t.uint32() },
  'PlayerState',
)

export const GameState = schema({ players: t.map(PlayerState) }, 'GameState')

export const MoveInput = schema(
  { x: t.int8(), y: t.int8(), aim: t.angle(), fire: t.boolean(), dash: t.boolean() },
  'MoveInput',
)

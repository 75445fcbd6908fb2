/** A game in three versions, for one player in each room. In the second one, dots move faster. The third has a new field. */
import { defineGame, fixed, int, stick } from '@tickmesh/shared'

const place = { x: fixed(0, 100, 1 / 256) }
const SPEEDS: Readonly<Record<string, number>> = { '1': 5 }

export const gameOf = (version: string) =>
  defineGame({
    id: 'status',
    maxPlayers: 1,
    input: { move: stick() },
    entities: {
      dot: {
        fields: version === '3' ? { ...place, lives: int(0, 3) } : place,
        motion(dot, _input, dt) {
          dot.x = (dot.x + (SPEEDS[version] ?? 15) * dt) % 100
        },
      },
    },
  })

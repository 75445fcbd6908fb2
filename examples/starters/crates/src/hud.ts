/** The text over the picture: points, clock, advice and the winner. */
import type { EntityOf, RoomOf } from 'tickmesh/client'
import type { game } from './game.ts'

type Player = EntityOf<typeof game, 'player'>

export function showHud({ attributes }: RoomOf<typeof game>, seconds: number, me: Player, carries: boolean): void {
  const { phase, blue, red } = attributes
  const result = blue === red ? 'A draw!' : `${blue > red ? 'Blue' : 'Red'} wins!`
  write('blue', String(blue))
  write('red', String(red))
  write('clock', `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`)
  write('message', phase === 'over' ? result : '')
  write('advice', adviceFor(me, carries))
}

function adviceFor({ team, reload }: Player, carries: boolean): string {
  if (carries) return `Stack it on the ${team} pad, or throw it.`
  if (reload === 0) return 'Your cannon ball is ready. Topple their tower, or build yours!'
  return `Build a tower on the ${team} pad. The higher it is, the faster you score.`
}

function write(id: string, text: string): void {
  const element = document.getElementById(id)
  if (element && element.textContent !== text) element.textContent = text
}

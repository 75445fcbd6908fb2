/**
 * `window.__replay`: what browser tests use, and what you can try in the browser's console.
 *
 *     __replay.state          'choosing' | 'playing' | 'refused'
 *     __replay.problem        why the last file was refused
 *     __replay.tape           the room of the recording: position, playing, speed, seek(tick), ...
 *     __replay.fighters()     the fighters in the newest frame: [{ seat, id, name, x, y, hp }]
 *     __replay.checkedTick()  all ticks up to this one match the recording
 *     __replay.following()    the seat that the camera follows; 0 if it moves freely
 */
import type { Screening } from './screening.ts'

export class ReplayHooks {
  state: 'choosing' | 'playing' | 'refused' = 'choosing'
  problem = ''
  private screening: Screening | undefined

  constructor() {
    Object.assign(window, { __replay: this })
  }

  show(screening: Screening): void {
    this.screening = screening
    this.state = 'playing'
  }

  refuse(problem: string): void {
    this.state = 'refused'
    this.problem = problem
  }

  get tape(): Screening['room'] | undefined {
    return this.screening?.room
  }

  fighters(): readonly object[] {
    const { view, profile } = this.screening?.onlooker ?? {}
    return [...(view?.player ?? [])].map(({ id, owner, x, y, hp }) => {
      return { id, seat: owner, name: profile?.(owner).name, x, y, hp }
    })
  }

  checkedTick(): number {
    return this.screening?.bar.checkedTick ?? -1
  }

  following(): number {
    return this.screening?.camera.following ?? 0
  }
}

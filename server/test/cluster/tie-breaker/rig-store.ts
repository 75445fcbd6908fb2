/** An authority for the membership rig, in virtual time, with the faults of a real store. */
import type {
  AuthorityAnswer,
  AuthorityLink,
  AuthorityRequest,
} from '../../../src/cluster/membership/tie-breaker-api.ts'
import type { Machine, Rig } from '../membership/rig.ts'

export class RigStore {
  value: string | undefined
  revision = 0
  requests = 0
  isAway = false
  /** The names of machines that cannot reach the store. */
  readonly cutOff = new Set<string>()
  lostAnswerShare = 0
  staleShare = 0
  maxMs = 10
  readonly #rig: Rig
  #earlier = { value: undefined as string | undefined, revision: '0' }

  constructor(rig: Rig) {
    this.#rig = rig
  }

  linkOf(machine: Machine): AuthorityLink {
    const rig = this.#rig
    return {
      name: 'the store',
      ask: (request, done) => {
        this.requests++
        rig.after(rig.random.next() * this.maxMs, () => {
          if (this.isAway || this.cutOff.has(machine.name)) return
          const answer = this.#answer(request)
          if (rig.random.next() >= this.lostAnswerShare)
            rig.after(rig.random.next() * this.maxMs, () => machine.accept((nowMs) => done(answer, nowMs)))
        })
      },
    }
  }

  /** Returns a function that restores the backup. Revisions then repeat, as in a real store. */
  backUp(): () => void {
    const { value, revision } = this
    return () => {
      this.value = value
      this.revision = revision
      this.#earlier = { value, revision: String(revision) }
    }
  }

  #answer(request: AuthorityRequest): AuthorityAnswer {
    const stored = { value: this.value, revision: String(this.revision) }
    if (request.kind === 'read')
      return { kind: 'stored', stored: this.#rig.random.next() < this.staleShare ? this.#earlier : stored }
    if (request.before.revision !== stored.revision) return { kind: 'conflict' }
    this.#earlier = stored
    this.value = request.value
    this.revision++
    return { kind: 'replaced' }
  }
}

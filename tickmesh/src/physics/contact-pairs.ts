/** A list of contact pairs, body by body. It decides the fate of each by comparing the contact pairs of one body. */
import { ContactPair } from './contact-pair.ts'

type Test = (contactPair: ContactPair, other: ContactPair) => boolean

const isHidden: Test = (meeting, floor) => meeting.isHiddenBy(floor)
const isLevel: Test = (meeting, floor) => meeting.isUnder(floor) || (meeting.isFloor && meeting.other.isOneOfSeveral)
const isSlope: Test = (meeting, floor) => meeting.findSlope(floor)
const isBridge: Test = (meeting, next) => next.fate === 'kept' && meeting.findBridge(next)

export class ContactPairs {
  /** Lower this number to remove the last contact pairs. Their objects are used again. */
  count = 0
  readonly #unitsPerMetre: number
  readonly #meetings: ContactPair[] = []
  #first = 0

  constructor(unitsPerMetre: number) {
    this.#unitsPerMetre = unitsPerMetre
  }

  at(index: number): ContactPair {
    return this.#meetings[index] as ContactPair
  }

  /** The caller fills it. */
  add(): ContactPair {
    this.#meetings[this.count] ??= new ContactPair(this.#unitsPerMetre)
    return this.at(this.count++)
  }

  /** Judges the contact pairs from `first` on, which are those of one body. */
  judge(first: number): void {
    this.#first = first
    for (let at = first; at < this.count; at++) this.at(at).findFloor()
    this.#assign('hidden', isHidden)
    if (this.#assign('bridge', isBridge)) this.#assign('hidden', isHidden)
    this.#assign('slope', isSlope)
    // The side of the next tile looked like a floor, too. The body will not meet it, so it must hide nothing.
    for (let at = first; at < this.count; at++)
      if (this.at(at).fate === 'hidden' && !this.#holdsWithAny(at, isHidden)) this.at(at).fate = 'kept'
    this.#assign('level', isLevel)
  }

  /** Gives this fate to each kept contact pair that passes the test. Returns true if any contact pair passed. */
  #assign(fate: ContactPair['fate'], test: Test): boolean {
    let isAssigned = false
    for (let at = this.#first; at < this.count; at++) {
      if (this.at(at).fate !== 'kept' || !this.#holdsWithAny(at, test)) continue
      this.at(at).fate = fate
      isAssigned = true
    }
    for (let at = this.#first; at < this.count; at++) {
      const meeting = this.at(at)
      if (meeting.fate === 'hidden' || meeting.fate === 'slope') meeting.isFloor = false
    }
    return isAssigned
  }

  #holdsWithAny(index: number, test: Test): boolean {
    for (let at = this.#first; at < this.count; at++) if (at !== index && test(this.at(index), this.at(at))) return true
    return false
  }
}

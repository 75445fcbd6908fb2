/** Counts the zeros and ones that each bit model codes in sampled snapshots, and computes a prior from these counts. */
import { type ModelTable, modelProbability, PRIOR_ENTRY_BYTES } from '@tickmesh/shared/internal'

/** The sums that are kept for each bit model: snapshots that used it, bits, ones, and ones² / bits of each snapshot. */
const FRAMES = 0
const BITS = 1
const ONES = 2
const SQUARES = 3
const SUMS = 4

/**
 * A prior lists only bit models that at least this share of the snapshots use. Rarer bit models cost more bytes than they
 * save.
 */
const MIN_USE = 1 / 8
/** A bit model starts as if it had seen at most this many bits, so that it still adapts in a room that is unlike others. */
const MAX_CONFIDENCE = 100
/** A prior has at most this many entries. Later bit models keep their usual start values. */
const MAX_ENTRIES = 2048
const MAX_SKIP = 255

export class EntropyModelStats {
  private readonly untrained: ModelTable
  private readonly sums: Float32Array
  private readonly entries = new Uint8Array(MAX_ENTRIES * PRIOR_ENTRY_BYTES)
  private frames = 0

  constructor(untrained: ModelTable) {
    this.untrained = untrained
    this.sums = new Float32Array(untrained.length * SUMS)
  }

  /**
   * Adds a snapshot. `adapted` are the bit models after it, which were `untrained` before it. A bit model is the mean of its
   * start value and its bits, and counts them. So it tells how many were ones, and the encoder need not count anything.
   */
  add(adapted: ModelTable): void {
    const { untrained, sums } = this
    this.frames++
    for (let index = 0; index < untrained.length; index++) {
      const before = untrained[index] ?? 0
      const after = adapted[index] ?? 0
      const bits = (after & 1023) - (before & 1023)
      if (bits === 0) continue
      const weight = (before & 1023) + 0.5
      const mean = modelProbability(after) * (weight + bits) - modelProbability(before) * weight
      const ones = Math.min(bits, Math.max(0, Math.round(mean)))
      const at = index * SUMS
      sums[at + FRAMES] = (sums[at + FRAMES] ?? 0) + 1
      sums[at + BITS] = (sums[at + BITS] ?? 0) + bits
      sums[at + ONES] = (sums[at + ONES] ?? 0) + ones
      sums[at + SQUARES] = (sums[at + SQUARES] ?? 0) + (ones * ones) / bits
    }
  }

  /** Halves the weight of all snapshots so far, so that the counts follow a game whose play changes. */
  fade(): void {
    const { sums } = this
    this.frames >>= 1
    for (let at = 0; at < sums.length; at++) sums[at] = (sums[at] ?? 0) / 2
  }

  /** Returns the prior in the form in which clients get it (see learned-prior.ts). */
  toPrior(): Uint8Array {
    const { entries, sums } = this
    let last = this.untrained.length - 1
    while (last >= 0 && !this.isCommon(last)) last--
    let end = 0
    let skipped = 0
    for (let index = 0; index <= last && end < entries.length; index++) {
      // An entry cannot skip more than MAX_SKIP bit models, so a longer gap needs an entry in between.
      if (!this.isCommon(index) && skipped < MAX_SKIP) {
        skipped++
        continue
      }
      const at = index * SUMS
      const guess = modelProbability(this.untrained[index] ?? 0)
      const probability = ((sums[at + ONES] ?? 0) + guess) / ((sums[at + BITS] ?? 0) + 1)
      const level = Math.min(4095, Math.floor(probability * 4096))
      entries[end++] = skipped
      entries[end++] = level >> 4
      entries[end++] = ((level & 15) << 4) | Math.round(Math.sqrt(this.confidence(at)))
      skipped = 0
    }
    return entries.slice(0, end)
  }

  private isCommon(index: number): boolean {
    return (this.sums[index * SUMS + FRAMES] ?? 0) > this.frames * MIN_USE
  }

  /**
   * How many bits the start value of a bit model is worth. If the share of ones differs between snapshots by more than
   * chance explains, it must adapt quickly. This is the moment estimate of a beta-binomial distribution.
   */
  private confidence(at: number): number {
    const { sums } = this
    const frames = sums[at + FRAMES] ?? 0
    const bits = sums[at + BITS] ?? 0
    const ones = sums[at + ONES] ?? 0
    const max = Math.min(MAX_CONFIDENCE, 1 + bits / 2)
    if (ones === 0 || ones >= bits) return max
    const share = ones / bits
    const excess = ((sums[at + SQUARES] ?? 0) - ones * share) / (share * (1 - share)) - (frames - 1)
    return excess > 0 ? Math.min(max, Math.max(0, (bits - frames) / excess - 1)) : max
  }
}

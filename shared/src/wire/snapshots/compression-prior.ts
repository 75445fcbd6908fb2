/**
 * Priors: trained start values for the bit models (probabilities) with which snapshots are compressed. A game's
 * definition contains its prior as a text. Reading it uses only + - * / and square roots, so that every engine gets the
 * same values.
 */
import { FULL_TEXTS } from '#texts'
import { MAX_SEEN, type ModelTable, modelWord } from '../../bytes/bit-model.ts'
import { hashText } from '../../bytes/hash.ts'
import { definitionError } from '../../fields/definition-assertions.ts'

/** Raise this when priors from older versions cannot be used any more. */
const PRIOR_VERSION = 1

export interface Prior {
  /** Start values of the bit models. Each snapshot works on a copy. */
  readonly models: ModelTable
  /** A 32-bit hash of the prior, which must be the same on client and server. */
  readonly hash: number
  readonly text: string
}

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
/**
 * At first, a bit model adapts as if it had already seen this many bits: the more, the slower. A prior stores an index
 * in this list.
 */
export const CONFIDENCES = [0, 1, 2, 3, 4, 6, 9, 14, 20, 30, 45, 70, 100, 140, 190, MAX_SEEN] as const
/** A prior stores each probability as a number from 0 to 255. This one stands for 1/2. */
export const EVEN_LEVEL = 128
/** For bit models that did not occur in training: the probability 1/2, and fast adaptation. */
export const FRESH_CODE = EVEN_LEVEL * 16 + 1
const REMEDY = 'Train the prior again for this game, and commit its text unchanged.'

export function levelProbability(level: number): number {
  const eighth = Math.sqrt(Math.sqrt(Math.sqrt(2)))
  let odds = 1
  for (let i = EVEN_LEVEL; i < level; i++) odds *= eighth
  for (let i = EVEN_LEVEL; i > level; i--) odds /= eighth
  return odds / (1 + odds)
}

export function makePrior(codes: Uint16Array): Prior {
  let body = ''
  for (const code of codes) body += (DIGITS[code >>> 6] ?? '') + (DIGITS[code & 63] ?? '')
  return priorOf(body)
}

/** `body` has two digits for each bit model. */
function priorOf(body: string): Prior {
  const models = new Uint32Array(body.length / 2)
  for (let i = 0; i < models.length; i++) {
    const high = DIGITS.indexOf(body.charAt(2 * i))
    const low = DIGITS.indexOf(body.charAt(2 * i + 1))
    if (high < 0 || low < 0)
      throw definitionError(FULL_TEXTS && [`the prior has an invalid character in model ${i}.`, REMEDY])
    const code = high * 64 + low
    models[i] = modelWord(levelProbability(code >>> 4), CONFIDENCES[code & 15] ?? 0)
  }
  const hash = hashText(`${PRIOR_VERSION}.${body}`)
  return { models, hash, text: `${PRIOR_VERSION}.${hash.toString(16).padStart(8, '0')}.${body}` }
}

/** A prior as it is without any training: for each bit, 0 and 1 are equally likely. */
export function blankPrior(modelCount: number): Prior {
  return makePrior(new Uint16Array(modelCount).fill(FRESH_CODE))
}

/**
 * Reads the text of a prior. Throws BAD_DEFINITION if it is damaged, has another version, or does not contain
 * `modelCount` bit models. Then it was usually trained for another game definition.
 */
export function parsePrior(text: string, modelCount: number): Prior {
  const [version, hash, body = ''] = text.split('.')
  if (version !== String(PRIOR_VERSION)) {
    throw definitionError(
      FULL_TEXTS && [
        `the prior has version ${version?.slice(0, 8)}, but this build reads version ${PRIOR_VERSION}.`,
        REMEDY,
      ],
    )
  }
  if (body.length !== modelCount * 2) {
    throw definitionError(
      FULL_TEXTS && [`the prior has ${body.length / 2} models, but the game needs ${modelCount}.`, REMEDY],
    )
  }
  const prior = priorOf(body)
  if (prior.text !== text) {
    throw definitionError(
      FULL_TEXTS && [
        `the prior is damaged: its hash is ${prior.hash.toString(16)}, but its text says ${hash?.slice(0, 8)}.`,
        REMEDY,
      ],
    )
  }
  return prior
}

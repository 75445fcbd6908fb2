/** Reads tints and transparent colours. */
import { advise } from '@tickmesh/shared/internal'
import { type JsonReader, shown } from './json-reader.ts'

const HEX = /^(?:[\da-f]{3}|[\da-f]{6}|[\da-f]{8})$/i

/** Returns `#rrggbb`, `#aarrggbb`, or an empty string. */
function colourOf(json: JsonReader, key: string): string {
  const text = json.text(key, '')
  if (text === '') return ''
  const digits = text.replace(/^#/, '').toLowerCase()
  if (!HEX.test(digits)) throw json.wrong(key, 'a colour such as "#ff8800"')
  return `#${digits.length === 3 ? digits.replace(/./g, '$&$&') : digits}`
}

export function transparentColourOf(json: JsonReader): { transparentColour?: string } {
  const transparentColour = colourOf(json, 'transparentcolor')
  return transparentColour === '' ? {} : { transparentColour }
}

/** Multiplies the layer's tint with that of its group. */
export function tintOf(json: JsonReader, ofGroup: string): string {
  const text = json.text('tintcolor', '')
  if (HEX.test(text)) {
    const problem = `The tint ${shown(text)} of ${json.place} has no effect, as in Tiled, because it lacks its #.`
    advise({ code: 'AMBIGUOUS_FILE', where: 'readTiled', problem, remedy: `Write "#${text}", or remove it.` })
    return ofGroup
  }
  const own = colourOf(json, 'tintcolor')
  if (own === '') return ofGroup
  const product = [0, 2, 4, 6].map((at) => Math.round((channelOf(own, at) * channelOf(ofGroup, at)) / 255))
  return `#${product.map((value) => value.toString(16).padStart(2, '0')).join('')}`
}

function channelOf(colour: string, at: number): number {
  const digits = colour.slice(1).padStart(8, 'f')
  return parseInt(digits.slice(at, at + 2), 16)
}

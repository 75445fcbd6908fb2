import { zstdDecompressSync } from 'node:zlib'
import { XmlElement as ParsedElement, parseXml, XmlText } from '@rgrove/parse-xml'
import type { Decoders, XmlElement } from './decoders.ts'

function elementOf({ name, attributes, children }: ParsedElement): XmlElement {
  return {
    name,
    attributes,
    children: children.filter((child) => child instanceof ParsedElement).map(elementOf),
    text: children.map((child) => (child instanceof XmlText ? child.text : '')).join(''),
  }
}

export const decoders: Decoders = {
  // The parser throws if there is no root element.
  parseXml: (text) => elementOf(parseXml(text).root as ParsedElement),
  unzstd: (packed, maxBytes) => zstdDecompressSync(packed, { maxOutputLength: maxBytes || 1 }),
}

/** What `#tiled-decoders` provides. Node and browsers have one implementation each, so no page downloads a parser. */

export interface XmlElement {
  readonly name: string
  readonly attributes: Readonly<Record<string, string>>
  readonly children: readonly XmlElement[]
  /** The text directly inside the element. */
  readonly text: string
}

export interface Decoders {
  /** Returns the root element. If the XML is malformed, throws an error whose message names the line. */
  parseXml(text: string): XmlElement
  /** Decompresses Zstandard, and throws if the result exceeds `maxBytes`. Undefined if the platform lacks it. */
  readonly unzstd: ((packed: Uint8Array, maxBytes: number) => Uint8Array) | undefined
}

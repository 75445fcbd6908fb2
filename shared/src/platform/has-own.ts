const isOwn = Object.prototype.hasOwnProperty

/** `Object.hasOwn`, which browsers before Safari 15.4 and Chrome 93 lack. A build for them does not add it. */
export function hasOwn(object: object, key: PropertyKey): boolean {
  return isOwn.call(object, key)
}

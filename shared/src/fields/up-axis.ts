/** Which axis of a 3D game is the height, and which two are the ground. */

/** The option `up` of `defineGame`. */
export type Up = 'y' | 'z' | undefined

/** The ground has the axis x, and the axis that this function returns. */
export function groundAxisOf(up: Up): 'y' | 'z' {
  return up === 'y' ? 'z' : 'y'
}

/** The `up` of an entity's game. Undefined for a plain object, and for the samples with which `defineGame` tries a motion. */
export function upAxisOf(entity: object): Up {
  return 'world' in entity
    ? (entity.world as { readonly game?: { readonly up?: Up } } | undefined)?.game?.up
    : undefined
}

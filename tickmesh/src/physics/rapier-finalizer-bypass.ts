/**
 * Rapier's bindings register a finalizer for each object, which costs more than the object itself. The objects of one job
 * are always freed, so they skip that. All others keep their finalizers, also those of a game that uses Rapier itself.
 */
import type { Freed } from './rapier-conversions.ts'

let skipsFinalizers = false

/** Makes and frees the objects of one of Rapier's classes. */
export class RapierFinalizerBypass<Made extends Freed | undefined, A = void, B = void, C = void> {
  readonly #make: (a: A, b: B, c: C) => Made
  #isPrepared = typeof FinalizationRegistry === 'undefined'

  constructor(make: (a: A, b: B, c: C) => Made) {
    this.#make = make
  }

  /** The result leaks unless it is freed. */
  make(a: A, b: B, c: C): Made {
    skipsFinalizers = true
    try {
      return this.#make(a, b, c)
    } finally {
      skipsFinalizers = false
    }
  }

  free(made: Freed): void {
    if (this.#isPrepared) made.free()
    else freeAndPrepare(made)
    this.#isPrepared = true
  }
}

/** The bindings keep the registry of each class private, but `free` calls it. If built-ins are frozen, finalizers stay. */
function freeAndPrepare(made: Freed): void {
  const { prototype } = FinalizationRegistry
  const { register, unregister } = prototype
  Reflect.set(prototype, 'unregister', function (this: FinalizationRegistry<unknown>, token: object) {
    this.register = (target, pointer, key) => {
      if (!skipsFinalizers) register.call(this, target, pointer, key)
    }
    return unregister.call(this, token)
  })
  try {
    made.free()
  } finally {
    Reflect.set(prototype, 'unregister', unregister)
  }
}

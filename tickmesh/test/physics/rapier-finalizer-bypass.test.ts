import * as Rapier from '@dimforge/rapier2d-deterministic-compat'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RapierFinalizerBypass } from '../../src/physics/rapier-finalizer-bypass.ts'

it('short-lived objects get no finalizers, and other objects of their class keep them', async () => {
  await Rapier.init()
  const { unregister } = FinalizationRegistry.prototype
  const register = vi.spyOn(FinalizationRegistry.prototype, 'register')
  onTestFinished(() => register.mockRestore())
  const make = () => new Rapier.CCDSolver().raw
  const solvers = new RapierFinalizerBypass(make)
  solvers.free(solvers.make())
  register.mockClear()
  solvers.free(solvers.make())
  expect(register).toHaveBeenCalledTimes(0)
  make().free()
  expect(register).toHaveBeenCalledTimes(1)
  expect(FinalizationRegistry.prototype.unregister).toBe(unregister)
})

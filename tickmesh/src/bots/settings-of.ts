import type { CompiledGame } from '@tickmesh/shared/internal'

/** Returns the inputs that stay when a player lets go of everything, such as a weapon or an aim. */
export function settingsOf<Sample extends object>(game: Pick<CompiledGame, 'levels'>, sample: Sample): Sample {
  const isSetting = (name: string) => game.levels.some((input) => input.name === name && input.isSetting)
  return Object.fromEntries(Object.entries(sample).filter(([name]) => isSetting(name))) as Sample
}

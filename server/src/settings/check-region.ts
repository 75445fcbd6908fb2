/** Checks the option `region` of `serve`. The settings table checks the flag and the variable. */
import { NetError } from '@tickmesh/shared'
import { REGION_NAME, REGION_NAMES } from '@tickmesh/shared/internal'

export function checkRegion(region: unknown): void {
  if (region === undefined || (typeof region === 'string' && REGION_NAME.test(region))) return
  throw new NetError('BAD_ARGUMENT', `the option region is ${JSON.stringify(region)}.`, `Pass ${REGION_NAMES}.`)
}

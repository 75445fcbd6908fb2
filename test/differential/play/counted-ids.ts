/**
 * Lets rooms with interest management count their ids, as the last release does. Entities step in the order of their ids, so
 * with opaque ids no such match could agree. test/interest/opaque-ids.test.ts covers those.
 */
import { FeatureRegistry } from '../../../server/src/room/extension/feature-registry.ts'

const { add } = FeatureRegistry.prototype
FeatureRegistry.prototype.add = function (feature) {
  return feature?.constructor.name === 'OpaqueIdSource' ? (undefined as never) : (add.call(this, feature) as never)
}

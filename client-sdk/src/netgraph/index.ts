/** The public interface of `@tickmesh/client/netgraph`: tools for development. */

export { type GraphedRoom, type NetGraph, type NetGraphOptions, netGraph } from './net-graph.ts'
export { type BadNetwork, badNetwork } from './network-conditioner.ts'

/** `tickmesh/replay`: plays a recorded match in a page. */
export * from '@tickmesh/client/replay'

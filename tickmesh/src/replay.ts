/** `tickmesh/replay`: plays back a recorded match in the client. */
export * from '@tickmesh/client/replay'

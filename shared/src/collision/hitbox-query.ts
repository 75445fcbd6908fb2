/**
 * Rays and overlaps against the hitboxes of entities. The caller passes the centre and the angle of the hitbox (0 if it
 * cannot turn). Each kind of hitbox has its own functions, so that a bundler leaves out those of kinds that a game does
 * not use.
 */

import { cos, sin } from '../math/trig.ts'
import { circleTouchesBox, circleTouchesCapsule, circleTouchesCircle, circleTouchesOrientedBox } from './overlap2d.ts'
import { sphereTouchesBox3, sphereTouchesCapsule3, sphereTouchesSphere, sphereTouchesYawBox3 } from './overlap3d.ts'
import { rayBox, rayCapsule, rayCircle, rayOrientedBox } from './rays2d.ts'
import { rayBox3, rayCapsule3, raySphere, rayYawBox3 } from './rays3d.ts'

export interface Queries {
  /** @internal Distance from the centre to the furthest point of the hitbox. */
  reach(): number
  /** @internal Those of trig.ts, with which `raycast` turns an angle into a direction. */
  cos(angle: number): number
  /** @internal */
  sin(angle: number): number
}

export interface Queries2 extends Queries {
  /**
   * Distance from (ox, oy) along the unit vector (dx, dy) to the hitbox, at most `maxDistance`. 0 if the ray starts
   * inside, -1 if it misses.
   * @internal
   */
  ray(
    cx: number,
    cy: number,
    angle: number,
    ox: number,
    oy: number,
    dx: number,
    dy: number,
    maxDistance: number,
  ): number
  /** @internal True if the circle around (x, y) overlaps the hitbox. With radius 0 it tests the point. */
  touches(cx: number, cy: number, angle: number, x: number, y: number, radius: number): boolean
}

/** The functions for 3D shapes take y as up. With `isZUp`, they get (y, z, x) in place of (x, y, z). */
export interface Queries3 extends Queries {
  /**
   * Distance from (ox, oy, oz) along the unit vector (dx, dy, dz) to the hitbox, at most `maxDistance`. 0 if the ray
   * starts inside, -1 if it misses.
   * @internal
   */
  ray(
    cx: number,
    cy: number,
    cz: number,
    yaw: number,
    ox: number,
    oy: number,
    oz: number,
    dx: number,
    dy: number,
    dz: number,
    maxDistance: number,
    isZUp?: boolean,
  ): number
  /** @internal True if the sphere around (x, y, z) overlaps the hitbox. With radius 0 it tests the point. */
  touches(
    cx: number,
    cy: number,
    cz: number,
    yaw: number,
    x: number,
    y: number,
    z: number,
    radius: number,
    isZUp?: boolean,
  ): boolean
}

type Sized<Names extends string> = ThisType<{ readonly [Name in Names]: number }>

function halfDiagonal(width: number, height: number, depth: number): number {
  return Math.sqrt(width * width + height * height + depth * depth) / 2
}

export const circleQueries: Queries2 & Sized<'radius'> = {
  cos,
  sin,
  reach() {
    return this.radius
  },
  ray(cx, cy, _angle, ox, oy, dx, dy, maxDistance) {
    return rayCircle(ox, oy, dx, dy, maxDistance, cx, cy, this.radius)
  },
  touches(cx, cy, _angle, x, y, radius) {
    return circleTouchesCircle(x, y, radius, cx, cy, this.radius)
  },
}

export const boxQueries: Queries2 & Sized<'width' | 'height'> = {
  cos,
  sin,
  reach() {
    return halfDiagonal(this.width, this.height, 0)
  },
  ray(cx, cy, angle, ox, oy, dx, dy, maxDistance) {
    if (angle === 0) return rayBox(ox, oy, dx, dy, maxDistance, cx, cy, this.width / 2, this.height / 2)
    return rayOrientedBox(ox, oy, dx, dy, maxDistance, cx, cy, this.width / 2, this.height / 2, angle)
  },
  touches(cx, cy, angle, x, y, radius) {
    if (angle === 0) return circleTouchesBox(x, y, radius, cx, cy, this.width / 2, this.height / 2)
    return circleTouchesOrientedBox(x, y, radius, cx, cy, this.width / 2, this.height / 2, angle)
  },
}

export const capsuleQueries: Queries2 & Sized<'length' | 'radius'> = {
  cos,
  sin,
  reach() {
    return this.length / 2
  },
  ray(cx, cy, angle, ox, oy, dx, dy, maxDistance) {
    return rayCapsule(ox, oy, dx, dy, maxDistance, cx, cy, this.length / 2 - this.radius, this.radius, angle)
  },
  touches(cx, cy, angle, x, y, radius) {
    return circleTouchesCapsule(x, y, radius, cx, cy, this.length / 2 - this.radius, this.radius, angle)
  },
}

export const sphereQueries: Queries3 & Sized<'radius'> = {
  cos,
  sin,
  reach() {
    return this.radius
  },
  ray(cx, cy, cz, _yaw, ox, oy, oz, dx, dy, dz, maxDistance) {
    return raySphere(ox, oy, oz, dx, dy, dz, maxDistance, cx, cy, cz, this.radius)
  },
  touches(cx, cy, cz, _yaw, x, y, z, radius) {
    return sphereTouchesSphere(x, y, z, radius, cx, cy, cz, this.radius)
  },
}

export const box3Queries: Queries3 & Sized<'width' | 'height' | 'depth'> = {
  cos,
  sin,
  reach() {
    return halfDiagonal(this.width, this.height, this.depth)
  },
  ray(cx, cy, cz, yaw, ox, oy, oz, dx, dy, dz, maxDistance, isZUp) {
    const { width, height, depth } = this
    if (yaw === 0) return rayBox3(ox, oy, oz, dx, dy, dz, maxDistance, cx, cy, cz, width / 2, height / 2, depth / 2)
    if (isZUp) return rayYawBox3(oy, oz, ox, dy, dz, dx, maxDistance, cy, cz, cx, height / 2, depth / 2, width / 2, yaw)
    return rayYawBox3(ox, oy, oz, dx, dy, dz, maxDistance, cx, cy, cz, width / 2, height / 2, depth / 2, yaw)
  },
  touches(cx, cy, cz, yaw, x, y, z, radius, isZUp) {
    const { width, height, depth } = this
    if (yaw === 0) return sphereTouchesBox3(x, y, z, radius, cx, cy, cz, width / 2, height / 2, depth / 2)
    if (isZUp) return sphereTouchesYawBox3(y, z, x, radius, cy, cz, cx, height / 2, depth / 2, width / 2, yaw)
    return sphereTouchesYawBox3(x, y, z, radius, cx, cy, cz, width / 2, height / 2, depth / 2, yaw)
  },
}

export const capsule3Queries: Queries3 & Sized<'height' | 'radius'> = {
  cos,
  sin,
  reach() {
    return this.height / 2
  },
  ray(cx, cy, cz, _yaw, ox, oy, oz, dx, dy, dz, maxDistance, isZUp) {
    const half = this.height / 2 - this.radius
    if (isZUp) return rayCapsule3(oy, oz, ox, dy, dz, dx, maxDistance, cy, cz, cx, half, this.radius)
    return rayCapsule3(ox, oy, oz, dx, dy, dz, maxDistance, cx, cy, cz, half, this.radius)
  },
  touches(cx, cy, cz, _yaw, x, y, z, radius, isZUp) {
    const half = this.height / 2 - this.radius
    if (isZUp) return sphereTouchesCapsule3(y, z, x, radius, cy, cz, cx, half, this.radius)
    return sphereTouchesCapsule3(x, y, z, radius, cx, cy, cz, half, this.radius)
  },
}

/** The built page works under any path. For links such as `/room/final`, set `/`, and join at `/tickmesh`. */
export default { base: './' }

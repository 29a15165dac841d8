/** What the build makes of `spec` after all else is compiled; package.json says where it lies. */
declare module '#specification' {
  const modules: unknown
  export { modules as default }
}

/** The parsed modules of `spec/`, generated after compilation and mapped in package.json. */
declare module '#specification' {
  const modules: unknown
  export { modules as default }
}

/** Version 1.5.0 has no type declarations. Version 1.6.0 has them, but crashes on Node 20. */
declare module 'fs-native-extensions' {
  /** Takes an exclusive lock on an open file. Returns false if the file is already locked. */
  export const tryLock: (fd: number) => boolean
  export const unlock: (fd: number) => void
}

/** Withdraws from three accounts using two-phase commit. With --bug, two ready votes suffice. */
const log = (event, fields) => console.log(JSON.stringify({ event, ...fields }))

const balances = { a: 70, b: 20, c: 90 }
const votes = Object.entries(balances).map(([store, balance]) => {
  const vote = balance >= 50 ? 'ready' : 'abort'
  log('voted', { store, vote })
  return vote
})

const needed = process.argv.includes('--bug') ? 2 : 3
const outcome = votes.filter((vote) => vote === 'ready').length >= needed ? 'commit' : 'abort'
log('decided', { outcome })
for (const store of Object.keys(balances)) log('finished', { store, outcome })

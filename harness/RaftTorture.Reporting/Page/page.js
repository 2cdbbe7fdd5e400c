// What all reports share: a button that copies each command, and links that lead into folded text.
for (const command of document.querySelectorAll('.command')) {
  const button = Object.assign(document.createElement('button'), { type: 'button', className: 'copy', textContent: 'Copy' });
  button.addEventListener('click', () => {
    // navigator.clipboard is missing on plain HTTP, and denied in the sandbox of `serve`.
    getSelection().selectAllChildren(command);
    button.textContent = document.execCommand('copy') ? 'Copied' : 'Selected';
  });
  button.addEventListener('blur', () => { button.textContent = 'Copy'; });
  command.before(button);
}

// Not every browser opens the folds around the target of a link.
for (const link of document.querySelectorAll('a[href^="#"]')) {
  link.addEventListener('click', () => {
    const target = document.getElementById(link.hash.slice(1));
    for (let fold = target?.closest('details'); fold; fold = fold.parentElement.closest('details')) fold.open = true;
  });
}

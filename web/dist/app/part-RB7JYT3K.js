import{a}from"./part-NTI46LUL.js";import"./part-BZLMSP3E.js";import"./part-A3MWSNR6.js";import"./part-AYHZPDM5.js";export{a as notebookOf};

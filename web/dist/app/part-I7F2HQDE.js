import{a as o}from"./part-7RHIJQPQ.js";import"./part-R7RPXM5C.js";import"./part-KNYTQJ7Q.js";export{o as notebookOf};

import{a as o}from"./part-KXOBC4Y2.js";import"./part-NVE6FH7Q.js";import"./part-3L3VA5ED.js";import"./part-GQ52GIBS.js";import"./part-R7RPXM5C.js";import"./part-KNYTQJ7Q.js";export{o as Forward};

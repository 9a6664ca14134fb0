import{a as o}from"./part-HZ6LMSB2.js";import"./part-PEP7A5HM.js";import"./part-76UTAO7B.js";import"./part-WFJUODZU.js";import"./part-J2YDN7F7.js";import"./part-DELD2KH4.js";export{o as Forward};

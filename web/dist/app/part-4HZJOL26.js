import{a as o,b as r,c as m}from"./part-3VHUCVE3.js";import"./part-2FA3I6EX.js";import"./part-6JGD56ZN.js";import"./part-MGTY7JVR.js";export{m as Departure,o as banInWords,r as useBan};

import{c as o,d as r,e as m,f as p}from"./part-J46NCRGO.js";import"./part-AMMNDGXC.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
